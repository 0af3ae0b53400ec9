# Libraries from Debian 12. `make deps` installs them.
find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)
# Find Protobuf before gRPC, with CMake's own FindProtobuf module.
find_package(Protobuf REQUIRED)
find_package(absl CONFIG REQUIRED)
find_package(gRPC CONFIG REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(mimalloc CONFIG REQUIRED)
find_package(nlohmann_json CONFIG REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(isal REQUIRED IMPORTED_TARGET libisal)
# Find cpp-httplib through pkg-config. Only its .pc file lists the preprocessor definitions that Debian's shared library
# was built with, and they affect the layout of its classes.
pkg_check_modules(httplib REQUIRED IMPORTED_TARGET cpp-httplib)

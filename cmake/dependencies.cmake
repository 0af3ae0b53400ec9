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
# Find cpp-httplib through pkg-config, to get the preprocessor definitions that Debian built the library with. We must
# use the same definitions, because they affect the layout of the library's classes.
pkg_check_modules(httplib REQUIRED IMPORTED_TARGET cpp-httplib)

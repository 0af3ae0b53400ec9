// The first object of the installed archive libraftly.a (cmake/library.cmake).
//
// In C++20, libstdc++ instantiates the members of std::string in every object that uses them. A user's static library
// that was compiled for an older standard leaves them undefined, and the linker takes them from the first object in the
// archive that has them. That must be this one, because another one might need gRPC.
#include <string>

#ifdef __GLIBCXX__
template class std::basic_string<char>;
#endif

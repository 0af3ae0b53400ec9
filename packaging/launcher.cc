// Starts a program of the tarball with the tarball's own dynamic loader and libraries.
//
// The tarball contains this launcher as bin/NAME, and the real program as libexec/NAME. The launcher is linked
// statically, so it needs nothing from the system, not even a shell.
#include <sys/auxv.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <string>
#include <vector>

int main(int argc, char** argv) {
  namespace fs = std::filesystem;
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const fs::path launcher = fs::canonical(reinterpret_cast<const char*>(getauxval(AT_EXECFN)));
  const fs::path root = launcher.parent_path().parent_path();
  // ps and top name a process after the file that was executed, so each program has its own link to the dynamic loader.
  std::string loader = root / "lib/loader" / launcher.filename();
  std::string option = "--library-path";
  std::string libraries = root / "lib";
  std::string program = root / "libexec" / launcher.filename();

  std::vector<char*> arguments = {loader.data(), option.data(), libraries.data(), program.data()};
  arguments.insert(arguments.end(), argv + 1, argv + argc);
  arguments.push_back(nullptr);
  execv(loader.c_str(), arguments.data());
  std::fprintf(stderr,
               "%s: cannot run %s: %s\nUnpack the whole tarball, and link to its programs instead of copying them.\n",
               launcher.filename().c_str(), loader.c_str(), std::strerror(errno));
  return 127;
}

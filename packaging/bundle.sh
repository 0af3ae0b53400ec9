#!/bin/bash
# Adds the shared libraries of the programs to a package, with their licences: bundle.sh debian|tarball PREFIX
#
# The tarball gets all libraries. The Debian package leaves out those that keep their interface from one release of
# Debian to the next, so that apt updates them. cpack.cmake declares them as dependencies.
set -euo pipefail
kind=$1
cd "$2"

case $kind in
  debian)
    programs=bin libraries=lib/raftly
    left_out='/(ld-linux[^/]*|lib(c|m|gcc_s|stdc[+][+]|ssl|crypto|z))[.]so'
    ;;
  tarball) programs=libexec libraries=lib left_out='^$' ;;
esac

licences=share/doc/raftly/libraries
mkdir -p "$libraries" "$licences"
needed=$(ldd "$programs"/* | awk '$2 == "=>" { print $3 } $1 ~ "^/" { print $1 }' | grep -Ev "$left_out" | sort -u)
for library in $needed; do
  cp --dereference "$library" "$libraries/"
  # dpkg knows some files of /usr/lib as /lib. The name alone would also match the libraries of a cross compiler.
  path=$(realpath "$library")
  package=$(dpkg-query --search "*${path#/usr}" | sed -n '1s/:.*//p')
  cp --dereference "/usr/share/doc/$package/copyright" "$licences/$package.copyright"
  dpkg-query --show --showformat '${Package} ${Version} from Debian source package ${source:Package}\n' "$package"
done | sort -u >$licences/VERSIONS
[[ $kind == tarball ]] || exit 0

# Include the texts of common licences such as the LGPL, because Debian's copyright files only refer to them.
cp --recursive --dereference /usr/share/common-licenses $licences/

mkdir lib/loader
for program in libexec/*; do ln -s "../$(basename lib/ld-linux*)" "lib/loader/${program#*/}"; done

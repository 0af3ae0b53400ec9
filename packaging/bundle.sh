#!/bin/bash
# Adds the shared libraries of the programs in ROOT/libexec to the tarball, with their licences: bundle.sh ROOT
set -euo pipefail
cd "$1"

licences=share/doc/raftly/libraries
mkdir -p lib/loader $licences
ldd libexec/* | awk '$2 == "=>" { print $3 } $1 ~ "^/" { print $1 }' | sort -u | while read -r library; do
  cp --dereference "$library" lib/
  package=$(dpkg-query --search "*/$(basename "$(realpath "$library")")" | sed -n '1s/:.*//p')
  cp --dereference "/usr/share/doc/$package/copyright" "$licences/$package.copyright"
  dpkg-query --show --showformat '${Package} ${Version} from Debian source package ${source:Package}\n' "$package"
done | sort -u >$licences/VERSIONS
# Include the texts of common licences such as the LGPL, because Debian's copyright files only refer to them.
cp --recursive --dereference /usr/share/common-licenses $licences/

for program in libexec/*; do ln -s "../$(basename lib/ld-linux*)" "lib/loader/${program#*/}"; done

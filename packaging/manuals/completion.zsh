
local -a candidates commands flags
candidates=(${(f)"$(_PROGRAM_candidates "${(@)words[2,CURRENT-1]}")"})
commands=(${(M)candidates:#[a-z]*})
flags=(${(M)candidates:#-*})
if [[ $PREFIX == -* ]]; then
  _describe flag flags
elif (( ${candidates[(I)DIR]} )); then
  _directories
elif (( ${candidates[(I)FILE]} )); then
  _files
else
  _describe command commands
fi


_PROGRAM() {
  local current=$2 candidate
  COMPREPLY=()
  while IFS=: read -r candidate _; do
    case $candidate in
      FILE) [[ $current == -* ]] || compopt -o default 2>/dev/null ;;
      DIR) compopt -o dirnames 2>/dev/null ;;
      ADDR) ;;
      -*) [[ $current != -* || $candidate != "$current"* ]] || COMPREPLY+=("$candidate") ;;
      "$current"*) COMPREPLY+=("$candidate") ;;
    esac
  done < <(_PROGRAM_candidates "${COMP_WORDS[@]:1:COMP_CWORD-1}")
}
complete -F _PROGRAM PROGRAM
# The bash 3.2 of macOS lacks compopt, so it offers file names wherever nothing else fits.
type compopt >/dev/null 2>&1 || complete -o default -F _PROGRAM PROGRAM

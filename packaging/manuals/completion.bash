
_PROGRAM() {
  local current=$2 candidate
  COMPREPLY=()
  while IFS=: read -r candidate _; do
    case $candidate in
      FILE) [[ $current == -* ]] || compopt -o default ;;
      DIR) compopt -o dirnames ;;
      ADDR) ;;
      -*) [[ $current != -* || $candidate != "$current"* ]] || COMPREPLY+=("$candidate") ;;
      "$current"*) COMPREPLY+=("$candidate") ;;
    esac
  done < <(_PROGRAM_candidates "${COMP_WORDS[@]:1:COMP_CWORD-1}")
}
complete -F _PROGRAM PROGRAM

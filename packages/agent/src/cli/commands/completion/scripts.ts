/**
 * The completion script of each shell. A script contains no names of commands: it asks the program at
 * each Tab, so it stays right after an upgrade. It completes file names if the program offers nothing.
 */
export const scripts: Readonly<Record<'bash' | 'zsh' | 'fish', string>> = {
  bash: `_konsul() {
  local word rest words
  # COMP_WORDS is split at "=" and ":", so split the line up to the cursor at blanks instead.
  read -ra words <<<"\${COMP_LINE:0:COMP_POINT}"
  [[ \${COMP_LINE:COMP_POINT-1:1} == [[:blank:]] ]] && words+=('')
  COMPREPLY=()
  [[ \${words[\${#words[@]}-1]} == *=* ]] && return
  while IFS=$'\\t' read -r word rest; do
    COMPREPLY+=("$word")
  done < <("$1" completion bash -words -- "\${words[@]:1}" 2>/dev/null)
  [[ \${#COMPREPLY[@]} == 1 && \${COMPREPLY[0]} == *= ]] && compopt -o nospace 2>/dev/null
  return 0
}
complete -o default -F _konsul konsul
`,
  zsh: `#compdef konsul
_konsul() {
  local line
  local -a plain valued
  if compset -P 1 '*='; then
    _files
    return
  fi
  for line in \${(f)"$("\${words[1]}" completion zsh -words -- "\${(@)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)"}; do
    line=\${line/$'\\t'/:}
    if [[ \${line%%:*} == *= ]]; then valued+=("$line"); else plain+=("$line"); fi
  done
  if (( $#plain + $#valued )); then
    _describe konsul plain -- valued -S ''
  else
    _files
  fi
}
if [[ \${funcstack[1]} == _konsul ]]; then _konsul "$@"; else compdef _konsul konsul; fi
`,
  fish: `function __konsul_has_words
    set -l words (commandline -opc)
    set -l typed (commandline -ct)
    set -l program $words[1]
    set -e words[1]
    string match -q -- '*=*' "$typed"; and return 1
    set -g __konsul_words ($program completion fish -words -- $words "$typed" 2>/dev/null)
    set -q __konsul_words[1]
end
complete -c konsul -f -n __konsul_has_words -a '$__konsul_words'
`,
};

/** A Markdown table. Its cells may hold any text. */
export function table(
  head: readonly string[],
  rows: readonly (readonly string[])[],
): readonly string[] {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line), ''];
}

export function code(text: string): string {
  return `\`${text}\``;
}

export function page(lines: readonly string[]): string {
  return `${lines.join('\n').trimEnd()}\n`;
}

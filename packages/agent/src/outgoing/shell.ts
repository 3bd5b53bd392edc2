/** With these flags cmd runs the text between the outer quotes as it is. Node's `exec` uses them, too. */
const CMD = ['cmd.exe', '/d', '/s', '/c'];

/** The program and arguments that run a command line in the system's shell. */
export function inShell(line: string): readonly string[] {
  return process.platform === 'win32' ? [...CMD, `"${line}"`] : ['/bin/sh', '-c', line];
}

/** The option of `spawn` for a command. Node must not quote a line of `inShell`: cmd knows no `\"`. */
export function quotingOf(command: readonly string[]): { windowsVerbatimArguments: boolean } {
  return { windowsVerbatimArguments: CMD.every((word, at) => command[at] === word) };
}

import { expect, test } from 'vitest';
import { actAsWindows } from '../../test/support/act-as-windows.js';
import { runProgram } from '../cli/run-program.js';
import { inShell, quotingOf } from './shell.js';

test('the shell of this system gets a line with its quotes', async () => {
  const command = inShell(`"${process.execPath}" -e "process.exit('a b'.length)" || exit 7`);
  expect(await runProgram({ command, env: {}, input: '' }).ended).toBe(7);
  const plain = inShell(`"${process.execPath}" -e "process.exit('a b'.length)"`);
  expect(await runProgram({ command: plain, env: {}, input: '' }).ended).toBe(3);
});

test('on Windows cmd runs the line, and only other commands are quoted by Node', () => {
  actAsWindows();
  const command = inShell('echo "a b"');
  expect(command).toEqual(['cmd.exe', '/d', '/s', '/c', '"echo "a b""']);
  expect(quotingOf(command)).toEqual({ windowsVerbatimArguments: true });
  expect(quotingOf(['backup.exe', 'a b'])).toEqual({ windowsVerbatimArguments: false });
});

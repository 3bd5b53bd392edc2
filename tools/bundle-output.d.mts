import type { OutputOptions } from 'rolldown';

export const COMMAND_LINE_OUTPUT: OutputOptions;

export const mistakes = [];
export function plant() {}

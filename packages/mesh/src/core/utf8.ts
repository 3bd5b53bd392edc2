/** A text as its reader gets it: UTF-8 has no lone surrogates. */
export function wellFormed(text: string): string {
  return text.replace(/\p{Surrogate}/gu, '\ufffd');
}

/** A text in UTF-8, with a character for each byte. */
export function utf8Of(text: string): string {
  return wellFormed(text).replace(/[\x80-\uffff]+/g, (run) =>
    encodeURIComponent(run).replace(/%(..)/g, (_, byte: string) =>
      String.fromCharCode(Number.parseInt(byte, 16)),
    ),
  );
}

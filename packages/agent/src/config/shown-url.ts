const HIDDEN = 'hidden';
/** The request at the start of an HTTP check's output, which alias checks quote. */
const REQUEST = /(?<=\bHTTP \S{1,32} )https?:\/\/\S+?(?=:?(?:\s|$))/gi;
/** {@link shownUrl} changes no URL that lacks these characters. */
const LOGIN_OR_QUERY = /[@?#]/;

/** A URL for outputs and logs, without its login and the values of its query. Both may be keys. */
export function shownUrl(url: string): string {
  const [, place = '', query = ''] = /^([^?#]*)(.*)$/s.exec(url) ?? [];
  return (
    place.replace(/^([^/]*\/\/)[^/]*@/, `$1${HIDDEN}@`) + query.replace(/=[^&]+/g, `=${HIDDEN}`)
  );
}

/** Like {@link shownUrl}, for a text that is no URL, perhaps because its password has a slash. */
export function shownInvalidUrl(text: string): string {
  return shownUrl(text.replace(/^(\w+:\/\/)?.*@/s, `$1${HIDDEN}@`));
}

/** Applies {@link shownUrl} to the requests in a check's output. A second use changes nothing. */
export function withShownUrls(output: string): string {
  return output.includes('://') && LOGIN_OR_QUERY.test(output)
    ? output.replace(REQUEST, shownUrl)
    : output;
}

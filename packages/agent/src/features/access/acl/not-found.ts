import { type ApiResponse, text } from '../../../kit/http/api-response.js';
import { uuidProblem } from '../../../kit/http/uuid.js';

/**
 * The answer to a read of an object that does not exist. Clients search it for `ACL not found`.
 *
 * @param id - the id that was asked for; empty for a read by name.
 */
export function notFound(word: string, id: string): ApiResponse<never> {
  return malformed(word, id) ?? text(404, `Requested ${word} does not exist: ACL not found`);
}

/** The answer to the deletion of an object that does not exist. */
export function nothingDeleted(word: string, id: string): ApiResponse<never> {
  return malformed(word, id) ?? text(404, `Cannot find ${word} to delete: ACL not found`);
}

/** Clients take a 404 to mean that the object is gone, so a mistyped id gets an error instead. */
function malformed(word: string, id: string): ApiResponse<never> | undefined {
  const problem = id === '' ? undefined : uuidProblem(id);
  if (problem === undefined) return undefined;
  return text(500, `failed acl ${word} lookup: index error: ${problem}`);
}

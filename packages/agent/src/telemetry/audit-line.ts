import type { LogFields } from '@konsul/runtime';

/** An HTTP request, with the data that the audit log records. */
export interface AuditedRequest {
  /** The request's UUID. */
  readonly id: string;
  /** Time of the answer, in milliseconds since 1970. */
  readonly atWallMs: number;
  /**
   * The accessor id of the caller's token, which does not reveal the secret; empty: the token is
   * unknown.
   */
  readonly accessorId: string;
  readonly method: string;
  /** The path as the client sent it, without the query. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly callerAddress: string;
  readonly userAgent: string;
  readonly status: number;
}

/** Maximum length of a text from the caller in a log line. */
const TEXT_LENGTH_MAX = 4096;

/**
 * Paths in which old tools put a token's secret. Such requests are refused, but the log must not
 * show the secret either.
 */
const SECRET_IN_PATH = /^(\/v1\/acl\/(?:clone|destroy|info)\/).+/;
/**
 * Matches a join path with a cloud provider query, which may contain credentials. The route refuses
 * such a request, but the request is still logged.
 */
const JOIN_QUERY_IN_PATH = /^(\/v1\/agent\/join\/).*(?:=|%3d).*/i;

/** A request's path without secrets, for logs. */
export function pathWithoutSecret(path: string): string {
  return path.replace(SECRET_IN_PATH, '$1<hidden>').replace(JOIN_QUERY_IN_PATH, '$1<hidden>');
}

/**
 * A request's query without secrets, for logs. It is rebuilt from the decoded parameters, because
 * the name `token` can be encoded in many ways.
 */
export function queryWithoutSecret(query: URLSearchParams): string {
  const shown = [...query].filter(([name]) => name.toLowerCase() !== 'token');
  return new URLSearchParams(shown).toString();
}

/** An entry of the audit log, in Consul's format. It contains no secrets. */
export function auditEntry(request: AuditedRequest): LogFields {
  const at = new Date(request.atWallMs).toISOString();
  const query = queryWithoutSecret(request.query);
  return {
    created_at: at,
    event_type: 'audit',
    payload: {
      id: request.id,
      version: '1',
      type: 'HTTPEvent',
      timestamp: at,
      auth: { accessor_id: request.accessorId },
      request: {
        operation: request.method,
        endpoint: head(pathWithoutSecret(request.path)),
        remote_addr: request.callerAddress,
        user_agent: head(request.userAgent),
        ...(query === '' ? {} : { query: head(query) }),
      },
      response: { status: String(request.status) },
      stage: 'OperationComplete',
    },
  };
}

/** Characters that some readers take for a line end, although JSON does not escape them. */
const FURTHER_LINE_ENDS = /[\u0085\u2028\u2029]/g;

/** Formats an entry as one line of JSON, whatever characters callers have sent. */
export function auditLine(entry: LogFields): string {
  const json = JSON.stringify(entry).replaceAll(
    FURTHER_LINE_ENDS,
    (end) => `\\u${end.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return `${json}\n`;
}

function head(text: string): string {
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}...` : text;
}

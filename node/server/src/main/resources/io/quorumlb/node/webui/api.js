import { token } from './token.js';

/** Calls the API of the node that served the page, with the user's permissions. */
const SERVICE = '/quorumlb.v1.ControlService/';
const TIMEOUT_MILLIS = 10_000;
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const RETRY_SECONDS_MAX = 10;

/** The time until which the node has asked for no requests, by `performance.now()`. */
let retryAt = 0;

/** Returns the milliseconds that remain of the node's last `Retry-After`. */
export function retryMillis() {
  return Math.max(0, retryAt - performance.now());
}

/** An error response from the node. */
export class ApiError extends Error {
  /**
   * @param {number} status HTTP status
   * @param {string} code gRPC code, for example NOT_FOUND
   * @param {string} message
   */
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** Whether other credentials could succeed. */
  get needsSignIn() {
    return this.status === UNAUTHORIZED || this.status === FORBIDDEN;
  }
}

/** The node has sent no complete response in time. */
export class NoResponse extends Error {}

/**
 * Calls an RPC.
 * @template {keyof Api.Reads} M
 * @param {M} method a read-only RPC
 * @param {Api.Reads[M][0]} request
 * @returns {Promise<Api.Reads[M][1]>}
 */
export async function call(method, request) {
  const bearer = token();
  const response = await fetch(SERVICE + method, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(bearer ? { Authorization: `Bearer ${bearer}` } : {}) },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  }).catch(noResponse);
  const text = await response.text().catch(noResponse);
  if (response.ok) return JSON.parse(text);
  const seconds = Number(response.headers.get('Retry-After'));
  if (seconds > 0) retryAt = performance.now() + Math.min(seconds, RETRY_SECONDS_MAX) * 1_000;
  throw toError(response, text);
}

/**
 * @param {unknown} cause in the browser's own words, which tell an operator nothing
 * @returns {never}
 */
function noResponse(cause) {
  throw new NoResponse('no response', { cause });
}

/**
 * @param {Response} response
 * @param {string} text its body
 */
function toError(response, text) {
  try {
    const { error } = JSON.parse(text);
    return new ApiError(response.status, error.status, error.message);
  } catch {
    return new ApiError(response.status, '', text.slice(0, 200) || `HTTP ${response.status}`);
  }
}

// An OpenID Connect client for the authorization code flow with PKCE (RFC 7636). It verifies no signatures: tokens come directly from
// the token endpoint, and the nodes verify the one that they receive.
import {OIDC} from './settings.js';
import {sha256} from './sha256.js';

const REQUEST_KEY = 'authorizationRequest';
const REDIRECT_URI = `${location.origin}/ui/`;
const TIMEOUT_MILLIS = 10_000;

/** Stores a new authorization request, and returns its URL. A `silent` request fails instead of showing a form. */
export async function authorizationUrl(returnTo, silent) {
  const endpoint = (await discover()).authorization_endpoint;
  const request = {state: randomText(), nonce: randomText(), verifier: randomText(), returnTo, silent};
  sessionStorage.setItem(REQUEST_KEY, JSON.stringify(request));
  return withQuery(endpoint, {
    ...Object.fromEntries(OIDC.parameters.map(each => each.split(/=(.*)/))),
    ...(silent ? {prompt: 'none'} : {}),
    response_type: 'code',
    client_id: OIDC.clientId,
    redirect_uri: REDIRECT_URI,
    scope: OIDC.scope,
    state: request.state,
    nonce: request.nonce,
    code_challenge: base64Url(sha256(request.verifier).match(/../g).map(hex => parseInt(hex, 16))),
    code_challenge_method: 'S256',
  });
}

/** If the URL has an authorization response, replaces it with the page that the user came from, and returns the tokens. Otherwise returns null. */
export async function completeAuthorization() {
  const response = Object.fromEntries(new URLSearchParams(location.search));
  if (OIDC === null || !(response.code || response.error)) {
    return null;
  }
  const request = JSON.parse(sessionStorage.getItem(REQUEST_KEY));
  sessionStorage.removeItem(REQUEST_KEY);
  history.replaceState(null, '', REDIRECT_URI + (request?.returnTo ?? ''));
  check(request !== null && request.state === response.state, 'This sign-in was not started in this tab. Sign in again.');
  check((response.iss ?? OIDC.issuer) === OIDC.issuer, 'The response is not from auth.jwt-issuer.');
  check(!response.error, request.silent ? 'Your session has expired. Sign in again.' : rejection(response));
  const tokens = await requestTokens({grant_type: 'authorization_code', code: response.code, redirect_uri: REDIRECT_URI, code_verifier: request.verifier});
  const user = claimsOf(tokens.idToken);
  check(isFor(OIDC.clientId, tokens.idToken) && user.nonce === request.nonce, 'The ID token does not belong to this sign-in.');
  return {...tokens, user: String(user.preferred_username ?? user.email ?? user.name ?? user.sub)};
}

export function refreshTokens(refreshToken) {
  return requestTokens({grant_type: 'refresh_token', refresh_token: refreshToken});
}

/** Returns the URL that ends the session at the provider, or null if the provider has none. */
export async function logoutUrl(idToken) {
  const endpoint = (await discover()).end_session_endpoint;
  return endpoint ? withQuery(endpoint, {id_token_hint: idToken, client_id: OIDC.clientId, post_logout_redirect_uri: REDIRECT_URI}) : null;
}

/** Returns {token, idToken, refreshToken, renewAt, expiresAt}. The times are by the browser's clock, which may differ from the provider's. */
async function requestTokens(grant) {
  const response = await fetchJson((await discover()).token_endpoint, new URLSearchParams({...grant, client_id: OIDC.clientId}));
  const token = [response.access_token, response.id_token].find(each => isFor(OIDC.audience, each));
  check(token, `The identity provider issued no JWT for the audience ${OIDC.audience} (auth.jwt-audience). Add it to the client ${OIDC.clientId}.`);
  const now = Date.now();
  const {exp, iat = now / 1_000} = claimsOf(token);
  // Entra ID backdates iat, so the browser's clock counts too, within a bound in case it is wrong.
  const lifetime = 1_000 * Math.min(exp - iat, Math.max(exp - now / 1_000, (exp - iat) / 2), response.expires_in ?? Infinity);
  check(lifetime > 0, 'The identity provider issued a JWT that has expired or has no exp.');
  return {token, idToken: response.id_token, refreshToken: response.refresh_token, renewAt: now + lifetime / 2, expiresAt: now + lifetime};
}

async function discover() {
  const provider = await fetchJson(`${OIDC.issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
  check(provider.issuer === OIDC.issuer, `The identity provider’s issuer is ${provider.issuer}, but auth.jwt-issuer is ${OIDC.issuer}.`);
  return provider;
}

async function fetchJson(url, body) {
  const options = {method: body ? 'POST' : 'GET', body, credentials: 'omit', cache: 'no-store', signal: AbortSignal.timeout(TIMEOUT_MILLIS)};
  const response = await fetch(url, options).catch(() => null);
  check(response, `Cannot read ${url}. The identity provider is unreachable, or does not allow the origin ${location.origin}.${
    new URL(url).origin === new URL(OIDC.issuer).origin ? '' : ' Also check ui.oidc-origins.'}`);
  const json = await response.json().catch(() => null);
  check(response.ok && json, json?.error ? rejection(json) : `${url} sent an unexpected response with status ${response.status}.`);
  return json;
}

function rejection({error, error_description: description}) {
  return `The identity provider rejected the sign-in: ${error}${description ? ` (${description})` : ''}.`;
}

function isFor(audience, jwt) {
  const {iss, aud} = claimsOf(jwt);
  return iss === OIDC.issuer && [aud].flat().includes(audience);
}

/** Returns the claims of a JWT, or none if the token is missing or opaque. */
function claimsOf(jwt) {
  try {
    const bytes = atob(jwt.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'));
    return {...JSON.parse(new TextDecoder().decode(Uint8Array.from(bytes, each => each.charCodeAt(0))))};
  } catch {
    return {};
  }
}

function withQuery(endpoint, params) {
  check(/^https?:\/\//i.test(endpoint), `The identity provider has the invalid endpoint ${endpoint}.`);
  const url = new URL(endpoint);
  Object.entries(params).forEach(([name, value]) => url.searchParams.set(name, value));
  return url.href;
}

function randomText() {
  return base64Url(crypto.getRandomValues(new Uint8Array(32)));
}

function base64Url(bytes) {
  return btoa(String.fromCharCode(...bytes)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

function check(condition, message) {
  if (!condition) {
    throw new Error(message);
  }
}

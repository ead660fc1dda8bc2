// An OpenID Connect client for the authorization code flow with PKCE (RFC 7636). It verifies no signatures: tokens come directly from
// the token endpoint, and the nodes verify the one that they receive.
import {OIDC} from './settings.js';
import {sha256} from './sha256.js';

const REQUEST_KEY = 'authorizationRequest';
const REDIRECT_URI = `${location.origin}/ui/`;
const TIMEOUT_MILLIS = 10_000;
const ISSUER_SETTING = 'auth.jwt-issuer, or the issuer in auth.jwt-issuers';
const AUDIENCE_SETTING = 'auth.jwt-audience, or the audience in auth.jwt-issuers';

/** Stores a new authorization request, and returns its URL. A `silent` request fails instead of showing a form. */
export async function authorizationUrl(returnTo, silent) {
  check(isSecureContext, 'Single sign-on requires HTTPS or localhost.');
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
    code_challenge: base64Url(await sha256(request.verifier)),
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
  check((response.iss ?? OIDC.issuer) === OIDC.issuer, `The response is from ${response.iss}, but the nodes expect ${OIDC.issuer} (${ISSUER_SETTING}).`);
  check(!response.error, request.silent ? 'Your session has expired. Sign in again.' : rejection(response));
  const tokens = await requestTokens({grant_type: 'authorization_code', code: response.code, redirect_uri: REDIRECT_URI, code_verifier: request.verifier});
  const user = claimsOf(tokens.idToken);
  check(isFor(OIDC.clientId, tokens.idToken) && user.nonce === request.nonce, 'The ID token does not belong to this sign-in.');
  return {...tokens, subject: `${user.iss} ${user.sub}`};
}

/** Names the scopes, because some providers otherwise issue no ID token. One that has granted only some of them rejects that. */
export function refreshTokens(refreshToken) {
  const grant = {grant_type: 'refresh_token', refresh_token: refreshToken};
  return requestTokens({...grant, scope: OIDC.scope})
      .catch(failure => failure.cause === 'invalid_scope' ? requestTokens(grant) : Promise.reject(failure));
}

/** Returns the URL that ends the session at the provider, or null if the provider has none. With `shouldReturn`, it redirects to this page. */
export async function logoutUrl(idToken, shouldReturn) {
  const endpoint = (await discover()).end_session_endpoint;
  return endpoint ? withQuery(endpoint, {id_token_hint: idToken, client_id: OIDC.clientId, ...(shouldReturn && {post_logout_redirect_uri: REDIRECT_URI})}) : null;
}

/**
 * Returns {token, idToken, refreshToken, renewAt, expiresAt, claimHint}. The times are by the browser's clock, which may differ from the
 * provider's. `claimHint` explains why the ID token was selected, because a provider may put a claim only into the access token.
 */
async function requestTokens(grant) {
  const response = await fetchJson((await discover()).token_endpoint, new URLSearchParams({...grant, client_id: OIDC.clientId}));
  const token = [response.access_token, response.id_token].find(each => isFor(OIDC.audience, each));
  const foreign = [response.access_token, response.id_token].map(claimsOf).find(({aud}) => [aud].flat().includes(OIDC.audience));
  check(token || !foreign, `The identity provider issued a JWT with the iss ${foreign?.iss}, but the nodes expect ${OIDC.issuer} (${ISSUER_SETTING}).`);
  check(token, `The identity provider issued no JWT for the audience ${OIDC.audience} (${AUDIENCE_SETTING}). The access token ${
    describe(response.access_token)}, and the ID token ${describe(response.id_token)}. Add the audience to the client ${
    OIDC.clientId}, in Keycloak with an audience mapper.`);
  const claimHint = token === response.access_token ? '' : `The ID token was sent, because the access token ${
    describe(response.access_token)}. Add the claim to the ID token, or the audience ${OIDC.audience} to the access token.`;
  const now = Date.now();
  const {exp, iat = now / 1_000} = claimsOf(token);
  // Entra ID backdates iat, so the browser's clock counts too, within a bound in case it is wrong.
  const lifetime = 1_000 * Math.min(exp - iat, Math.max(exp - now / 1_000, (exp - iat) / 2), response.expires_in ?? Infinity);
  check(lifetime > 0, 'The identity provider issued a JWT that has expired or has no exp.');
  return {token, idToken: response.id_token, refreshToken: response.refresh_token, renewAt: now + lifetime / 2, expiresAt: now + lifetime, claimHint};
}

async function discover() {
  const provider = await fetchJson(`${OIDC.issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
  check(provider.issuer === OIDC.issuer, `The identity provider’s issuer is ${provider.issuer}, but the nodes expect ${OIDC.issuer} (${ISSUER_SETTING}).`);
  return provider;
}

async function fetchJson(url, body) {
  const options = {method: body ? 'POST' : 'GET', body, credentials: 'omit', cache: 'no-store', signal: AbortSignal.timeout(TIMEOUT_MILLIS)};
  const response = await fetch(url, options).catch(() => null);
  check(response, `Cannot read ${url}. The identity provider is unreachable, or does not allow the origin ${location.origin} for the client ${
    OIDC.clientId}.${remedyForUrl(url, body)}`);
  const json = await response.json().catch(() => null);
  check(response.ok && json, json?.error && body ? rejection(json)
      : `${url} sent an unexpected response with status ${response.status}.${body ? '' : remedyForUrl(url, body)}`, json?.error);
  return json;
}

/** A browser hides the response to a request that CORS does not allow, so a wrong URL or client looks like a network failure. */
function remedyForUrl(url, body) {
  if (!body) {
    return ` Check ${ISSUER_SETTING}.`;
  }
  return new URL(url).origin === new URL(OIDC.issuer).origin ? ' The client must also be public.' : ' Also check ui.oidc-origins.';
}

function rejection({error, error_description: description}) {
  return `The identity provider rejected the sign-in: ${error}${description ? ` (${description})` : ''}. ${remedyFor(error, description)}`.trim();
}

function remedyFor(error, description) {
  if (['invalid_client', 'unauthorized_client', 'unsupported_response_type'].includes(error) || /client_secret/.test(description)) {
    return `${OIDC.clientId} (ui.oidc-client-id) must be a public client, without a secret, that allows the authorization code flow.`;
  }
  if (error === 'invalid_scope') {
    return `Correct ui.oidc-scopes, or allow the scopes for the client ${OIDC.clientId}.`;
  }
  if (error === 'access_denied') {
    return `The sign-in was declined, or the user is not assigned to the client ${OIDC.clientId}.`;
  }
  return ['invalid_request', 'invalid_target', 'invalid_resource'].includes(error) ? 'Check ui.oidc-parameters.' : '';
}

/** Says why a token is not for the nodes. */
function describe(token) {
  const {iss, aud} = claimsOf(token);
  if (iss === undefined) {
    return token ? 'is not a JWT' : 'is missing';
  }
  return iss === OIDC.issuer ? `has the aud [${[aud ?? []].flat().join(', ')}]` : `has the iss ${iss}`;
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

function check(condition, message, cause) {
  if (!condition) {
    throw new Error(message, {cause});
  }
}

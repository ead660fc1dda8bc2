// An OpenID Connect provider for tests of the web UI: node provider.mjs PORT UI_ORIGIN. The password of each user is its name.
import {generateKeyPairSync, randomUUID} from 'node:crypto';
import {createServer} from 'node:http';
import {text} from 'node:stream/consumers';
import Provider from 'oidc-provider';

const [port, origin] = process.argv.slice(2);
const RESOURCE = 'urn:registry';
const USERS = new Map(Object.entries({
  ada: {groups: ['admins']},
  bo: {groups: ['admins']},
  sam: {groups: ['shop']},
  ana: {groups: ['team']},
  rené: {groups: ['viewers']},
  victor: {groups: ['viewers']},
  stranger: {groups: ['sales']},
  brief: {groups: ['team'], seconds: 8},
  misconfigured: {groups: ['team'], audience: 'other'},
}));

const provider = new Provider(`http://localhost:${port}`, {
  clients: [{
    client_id: 'registry-ui',
    token_endpoint_auth_method: 'none',
    grant_types: ['authorization_code', 'refresh_token'],
    redirect_uris: [`${origin}/ui/`],
    post_logout_redirect_uris: [`${origin}/ui/`],
  }],
  jwks: {keys: [generateKeyPairSync('rsa', {modulusLength: 2048}).privateKey.export({format: 'jwk'})]},
  cookies: {keys: [randomUUID()]},
  pkce: {required: () => true},
  clientBasedCORS: (context, from) => from === origin,
  issueRefreshToken: () => true,
  findAccount: (context, sub) => ({accountId: sub, claims: () => ({sub, email: 'unverified@example.com'})}),
  claims: {openid: ['sub', 'email']},
  extraTokenClaims: (context, {accountId}) => ({groups: USERS.get(accountId).groups}),
  ttl: {AccessToken: (context, {accountId}) => USERS.get(accountId).seconds ?? 300},
  // The default pages load fonts from the internet, so all of them are replaced.
  renderError: (context, error) => Object.assign(context, {type: 'json', body: error}),
  features: {
    devInteractions: {enabled: false},
    rpInitiatedLogout: {
      logoutSource: (context, form) => Object.assign(context, {body: page(`${form}<button form="op.logoutForm" name="logout" value="yes">Log out</button>`)}),
    },
    resourceIndicators: {
      useGrantedResource: () => true,
      getResourceServerInfo: ({oidc}) => ({scope: '', accessTokenFormat: 'jwt', audience: USERS.get(oidc.account?.accountId)?.audience ?? 'registry'}),
    },
  },
});

function page(body) {
  return `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,"><title>Identity provider</title><h1>Identity provider</h1>${body}`;
}

async function logIn(request, response) {
  const {user, password, cancel} = Object.fromEntries(new URLSearchParams(await text(request)));
  if (cancel) {
    return provider.interactionFinished(request, response, {error: 'access_denied'});
  }
  if (!USERS.has(user) || password !== user) {
    return response.setHeader('content-type', 'text/html').end(page(`<form method="post"><label>User <input name="user"></label>
      <label>Password <input name="password" type="password"></label> <button>Log in</button> <button name="cancel" value="yes">Cancel</button></form>`));
  }
  const grant = new provider.Grant({accountId: user, clientId: 'registry-ui'});
  grant.addOIDCScope('openid');
  grant.addResourceScope(RESOURCE, '');
  return provider.interactionFinished(request, response, {login: {accountId: user}, consent: {grantId: await grant.save()}});
}

const protocol = provider.callback();
createServer((request, response) => (request.url.startsWith('/interaction/')
    ? logIn(request, response).catch(error => response.writeHead(400).end(String(error)))
    : protocol(request, response))).listen(port, '127.0.0.1');

'use strict';

// Reads tokens and certificates. Error messages never quote their content.
const {X509Certificate, createPrivateKey} = require('./builtins').crypto;
const {readFileSync, statSync} = require('./builtins').fs;
const {resolve} = require('./builtins').path;
const {isWord} = require('./model');

const IN_JSON = /"(?:access_)?token"\s*:\s*"([^"\\]*)"/g;
const ASSIGNED = /^(?:export |set |\$env:)?(?:\w+[_.])?token[ \t]*(?:=|: )(.*?)(?:[ \t]#.*)?$/gim;

/** Returns the ASCII characters of a file's text, without indentation and blank lines. */
function normalize({name, path}, text) {
  // An undecodable byte becomes U+FFFD, and UTF-16 without a byte order mark has NUL characters.
  if (text.includes('\ufffd') || text.includes('\0')) throw new TypeError(`${name}: ${path} is not UTF-8 (expected: a file saved as UTF-8)`);
  return text.replace(/[^\t\r\n -~]/g, '').replace(/\s*[\r\n]\s*/g, '\n').trim();
}

function openFile(name, path) {
  if (!path) return {name, path, text: '', mayChange: false};
  try {
    // A pipe can be read only once.
    return {name, path: resolve(path), mayChange: statSync(path).isFile(), text: readFileSync(path, 'utf8')};
  } catch (error) {
    const secret = /reg_.+_[0-9a-f]{64}|eyJ[\w-]+\.eyJ|-----BEGIN/.test(path);
    const problem = secret ? 'a token or PEM text (expected: the path of a file)' : `cannot read ${path}: ${error.code}`;
    // eslint-disable-next-line preserve-caught-error -- the cause quotes the path, which may be a secret
    throw new TypeError(`${name}: ${problem}`);
  }
}

/** Parses files now, and returns a function that parses them again if they have changed, or else returns the previous value. */
function reloading(paths, parse, logger) {
  const files = Object.entries(paths).map(([name, path]) => openFile(name, path));
  const parseAll = (contents) => parse(contents.map((text, i) => normalize(files[i], text)));
  let texts = files.map((file) => file.text);
  let value = parseAll(texts);
  let warned = false;
  // Synchronous, because a renewal must not wait behind the application's work in the thread pool.
  return () => {
    try {
      const current = files.map((file) => (file.mayChange ? readFileSync(file.path, 'utf8') : file.text));
      if (current.some((text, i) => text !== texts[i])) value = parseAll(current);
      texts = current;
      warned = false;
    } catch (error) {
      if (!warned) logger.warn(`${error.message}; keeping the previous credentials`);
      warned = true;
    }
    return value;
  };
}

/** Accepts a token that is bare, quoted, after `Bearer`, in an assignment, or in the JSON of registryctl. */
function extractToken(name, text) {
  const [found = text, ...others] = new Set([...text.matchAll(text.startsWith('{') ? IN_JSON : ASSIGNED)].map((match) => match[1]));
  const token = found.trim().replace(/^["']|["']$/g, '').replace(/^(Authorization: *)?Bearer +/i, '');
  if (others.length || token.startsWith('{') || !isWord(token, Infinity)) {
    throw new TypeError(`${name} is empty or has several words (expected: a token, and nothing else)`);
  }
  return token;
}

function tokenSource({token, tokenFile, logger}) {
  const parse = ([text]) => (tokenFile ? extractToken(`tokenFile: ${tokenFile}`, text) : token && extractToken('token', token.trim()));
  return reloading({tokenFile}, parse, logger);
}

function parsePem(name, path, expected, parse) {
  try {
    return parse();
  } catch (cause) {
    throw new TypeError(`${name}: ${path} has no valid ${expected} (expected: PEM)`, {cause});
  }
}

function tlsSource({caFile, certFile, keyFile, logger}) {
  const parse = ([ca, cert, key]) => {
    if (caFile) parsePem('caFile', caFile, 'certificate', () => new X509Certificate(ca));
    if (certFile) {
      const certificate = parsePem('certFile', certFile, 'certificate', () => new X509Certificate(cert));
      const privateKey = parsePem('keyFile', keyFile, 'unencrypted key', () => createPrivateKey(key));
      if (!certificate.checkPrivateKey(privateKey)) throw new TypeError(`keyFile: ${keyFile} is not the key of ${certFile}`);
    }
    return {...(caFile && {ca}), ...(certFile && {cert, key})};
  };
  return reloading({caFile, certFile, keyFile}, parse, logger);
}

module.exports = {tlsSource, tokenSource};

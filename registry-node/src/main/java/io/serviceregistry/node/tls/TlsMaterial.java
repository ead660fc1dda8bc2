package io.serviceregistry.node.tls;

import javax.net.ssl.SSLContext;

/**
 * What the files of one moment come to.
 *
 * <p>A caller who resumes a session shows no certificate, and sessions belong to a context. So new files make new contexts, or a
 * removed root would let its callers in for ever; and nodes have a context of their own, or a client's session would open their ports.
 */
record TlsMaterial(SSLContext forNodes, SSLContext forClients, Expiry expiry) {}

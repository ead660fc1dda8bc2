package io.serviceregistry.node.net.tls;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * The TLS contexts built from one version of the certificate files.
 *
 * <p>A client that resumes a session presents no certificate, and sessions belong to a context. New files therefore get new contexts, or
 * clients of a removed CA could resume forever. Nodes have a separate context, or a client could resume its session on the peer and Raft
 * ports.
 */
record NodeTlsContexts(SSLContext forNodes, SSLContext forClients, KeyManagerFactory keys, CertificateExpiry expiry) {}

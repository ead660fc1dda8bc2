/**
 * A minimal file-based certificate authority for users without their own PKI. It issues only the certificates that nodes and their clients
 * need. Key generation, signing and all parsing use the JDK.
 */
@NullMarked
package io.serviceregistry.cli.certs;

import org.jspecify.annotations.NullMarked;

/**
 * A small certificate authority in a folder, for who has no other. It issues what nodes ask of a certificate, and nothing else. Keys,
 * signatures and all parsing are the JDK's.
 */
@NullMarked
package io.serviceregistry.cli.certs;

import org.jspecify.annotations.NullMarked;

/**
 * The web UI for operators: static files, served with a strict Content-Security-Policy. The UI reads all its data from the public API, like
 * any other client.
 */
@NullMarked
package io.serviceregistry.node.protocol.ui;

import org.jspecify.annotations.NullMarked;

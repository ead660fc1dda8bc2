/**
 * The web UI for operators: static files, served with a strict Content-Security-Policy. The UI uses the public API, and a few read-only
 * endpoints of its own for search and charts.
 */
@NullMarked
package io.serviceregistry.node.protocol.ui;

import org.jspecify.annotations.NullMarked;

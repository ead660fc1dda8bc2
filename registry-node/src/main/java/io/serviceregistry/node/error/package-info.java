/** The exception that carries an error reason from any package of the node to a client. */
@NullMarked
package io.serviceregistry.node.error;

import org.jspecify.annotations.NullMarked;

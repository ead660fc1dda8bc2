/** Startup failures and fatal errors. In both cases the node reports the cause in one line and exits with a specific code. */
@NullMarked
package io.serviceregistry.node.fault;

import org.jspecify.annotations.NullMarked;

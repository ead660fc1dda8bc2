/** Text files, atomic file replacement, fsync and permissions, shared by the node, the client and registryctl. It is not API. */
@NullMarked
package io.serviceregistry.internal.file;

import org.jspecify.annotations.NullMarked;

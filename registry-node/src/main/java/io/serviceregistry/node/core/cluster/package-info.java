/** Values and commands of the cluster domain: settings, feature level, bootstrap id and consistency checks. */
@NullMarked
package io.serviceregistry.node.core.cluster;

import org.jspecify.annotations.NullMarked;

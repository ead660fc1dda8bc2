/** Catalog views combined with the permissions of a caller, and lookups in these views. */
@NullMarked
package io.serviceregistry.node.api.view;

import org.jspecify.annotations.NullMarked;

/** Values, commands and change events of the access control domain. Grants only allow: there are no deny rules, no precedence and no roles. {@link AccessPolicy#permissionsOf} authorizes writes when they are applied, reads against the view that serves them, and watches against the state that they deliver. */
@NullMarked
package io.serviceregistry.node.core.access;

import org.jspecify.annotations.NullMarked;

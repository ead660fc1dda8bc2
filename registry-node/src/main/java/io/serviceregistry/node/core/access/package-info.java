/**
 * Access control. Grants only allow: there are no deny rules, no precedence and no roles. {@code Access.rightsOf} authorizes writes when
 * they are applied, reads against the view that serves them, and watches against the state that they deliver.
 */
@NullMarked
package io.serviceregistry.node.core.access;

import org.jspecify.annotations.NullMarked;

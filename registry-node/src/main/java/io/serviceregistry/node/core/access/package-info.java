/**
 * Who may do what. Rights only allow: there are no rules that deny, no order and no roles. One function, {@code Access.rightsOf}, serves
 * writes when they are applied, reads by their view, and watches by what they show.
 */
@NullMarked
package io.serviceregistry.node.core.access;

import org.jspecify.annotations.NullMarked;

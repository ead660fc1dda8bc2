/**
 * What one node knows of its callers, beside the replicated grants. It turns credentials into an identity, keeps budgets, notes who
 * lacks a right, and writes the audit log. It decides no right: the state does.
 */
@NullMarked
package io.serviceregistry.node.auth;

import org.jspecify.annotations.NullMarked;

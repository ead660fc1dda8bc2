/** Validation and parsing of request fields, and the unvalidated input types. */
@NullMarked
package io.serviceregistry.node.api.validation;

import org.jspecify.annotations.NullMarked;

/** Compares a misspelled name with the valid ones, for the suggestions in the error messages of the node and registryctl. Not API. */
@NullMarked
package io.serviceregistry.internal.spelling;

import org.jspecify.annotations.NullMarked;

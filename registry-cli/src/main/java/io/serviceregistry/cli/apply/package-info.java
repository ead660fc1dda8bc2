/**
 * Writes desired resources into a running cluster through the public API. Configuration files ({@code file}) and backups ({@code backup})
 * supply the resources. {@code LiveResourceReader} reads the current ones, {@code ChangePlanner} compares both, and {@code ChangeWriter}
 * writes the differences. No class is thread-safe.
 */
@NullMarked
package io.serviceregistry.cli.apply;

import org.jspecify.annotations.NullMarked;

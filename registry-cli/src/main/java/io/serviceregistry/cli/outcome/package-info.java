/**
 * Exit codes and error reports of {@code registryctl}.
 *
 * <p>Exit codes and error reasons are a stable interface for scripts, documented in {@code docs/reference/cli.md}.
 */
@NullMarked
package io.serviceregistry.cli.outcome;

import org.jspecify.annotations.NullMarked;

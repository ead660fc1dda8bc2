/**
 * Runs the Java samples of the manual. {@code ReleasedSamplesTest} verifies that these classes contain every sample of the manual and of the
 * released manuals, so edit the code between the markers only together with the manual.
 */
@NullMarked
package io.serviceregistry.spring.samples;

import org.jspecify.annotations.NullMarked;

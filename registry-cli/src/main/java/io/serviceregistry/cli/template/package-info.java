/**
 * Renders configuration files from watched services, for programs that cannot query the registry. Templates use Mustache (JMustache), and
 * receive only sanitized values, never a registrant's raw text.
 */
@NullMarked
package io.serviceregistry.cli.template;

import org.jspecify.annotations.NullMarked;

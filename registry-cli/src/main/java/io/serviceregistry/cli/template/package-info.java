/**
 * Files made from live views, for programs that cannot ask the registry. Templates are Mustache, by JMustache. A template sees plain
 * words alone, never what a registrant wrote as he wrote it.
 */
@NullMarked
package io.serviceregistry.cli.template;

import org.jspecify.annotations.NullMarked;

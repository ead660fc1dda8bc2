/** What the DNS door costs and how soon it answers, at a fixed rate of questions. */
@NullMarked
package io.serviceregistry.bench.dns;

import org.jspecify.annotations.NullMarked;

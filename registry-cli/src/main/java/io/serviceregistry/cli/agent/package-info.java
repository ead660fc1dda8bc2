/**
 * Registers and checks services that know nothing of the registry. Files, the API and Docker say what is wanted, and each tick of the
 * {@link io.serviceregistry.cli.agent.Agent} brings the registry closer to that. Renewals and outages are left to the client library.
 */
@NullMarked
package io.serviceregistry.cli.agent;

import org.jspecify.annotations.NullMarked;

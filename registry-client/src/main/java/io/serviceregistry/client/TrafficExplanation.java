package io.serviceregistry.client;

import java.util.List;

/**
 * The causes that keep calls from instances of a service.
 *
 * @param header the responding node and the revision of the response
 * @param matching the number of registered instances that match the request, in any status
 * @param affectedInstances the number of them that have a cause
 * @param causes at most 50 causes; those that decide for the most instances come first
 * @param omittedCauses the number of further causes that are not listed
 */
public record TrafficExplanation(
        AnswerHeader header, int matching, int affectedInstances, List<Cause> causes, int omittedCauses) {
    public TrafficExplanation {
        causes = List.copyOf(causes);
    }

    /** The mechanism that keeps calls from an instance. */
    public enum Kind {
        /** The lease has expired. */
        LEASE,
        /** Self-preservation retains the expired instance, but enough others have a valid lease to take all calls. */
        SELF_PRESERVATION,
        /** A health check is critical. */
        CHECK,
        /** The instance reports a status other than UP. */
        REPORTED_STATUS,
        /** A status override of any scope applies. */
        DRAIN,
        /** The instance has a share of 0, or other instances have a share of 100 percent. */
        SHARE,
        /** The instance gets calls, but another one has at least 100 times its weight. */
        WEIGHT,
        /** A kind that this version of the client does not know. */
        UNRECOGNIZED
    }

    /**
     * One cause, with the instances that it affects. The wording of its sentences may change in any release.
     *
     * @param kind the mechanism
     * @param summary a sentence that describes the cause
     * @param owner the owner of the override, or empty if there is none or the caller may not read it
     * @param reason the reason of the override, or the output of the check on the first listed instance; may be empty
     * @param expiresAtMillis the registry time at which the override or self-preservation ends, or 0 for never
     * @param remedy sentences that say how the cause ends, and when to run the commands
     * @param commands the {@code registryctl} commands that end the cause for the listed instances, quoted for a shell
     * @param instanceIds the ids of the first 20 affected instances, sorted
     * @param affectedInstances the number of matching instances that have this cause
     * @param decidedInstances the number of them for which this cause takes precedence over all others
     * @param setBy the authenticated caller that set the override, or empty if none was recorded
     */
    public record Cause(
            Kind kind,
            String summary,
            String owner,
            String reason,
            long expiresAtMillis,
            String remedy,
            List<String> commands,
            List<String> instanceIds,
            int affectedInstances,
            int decidedInstances,
            String setBy) {
        public Cause {
            commands = List.copyOf(commands);
            instanceIds = List.copyOf(instanceIds);
        }
    }
}

package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.access.RecordTokenUses;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import java.util.List;
import java.util.SplittableRandom;

/** Sample commands that rotate tokens, record their uses, and manage them as the administrator of a namespace. */
public final class TokenSamples {
    public static final RotateToken ROTATION = new RotateToken("token:shop", "abcd", 86_400_000, 90_000_000L);
    public static final RecordTokenUses USES =
            new RecordTokenUses(List.of(new RecordTokenUses.Use("token:shop", "abcd")));

    private static final AccessRule LEAD = new AccessRule(List.of(AccessVerb.ADMIN, AccessVerb.REGISTER), "shop", "*");

    private TokenSamples() {}

    /** Returns a command of an operator, of a node, or of the administrator of the namespace {@code shop}. */
    public static LoggedCommand randomCommand(SplittableRandom random) {
        String who = any(random, List.of("token:shop.a", "token:shop.a", "token:shop.b", "token:pay.a"));
        String hash = AuthFixtures.hash("secret-" + random.nextInt(4));
        Long lifetime = random.nextBoolean() ? null : any(random, List.of(0L, 3_000L, 20_000L));
        if (random.nextInt(3) == 0) {
            return random.nextBoolean()
                    ? LoggedCommand.internal(new RecordTokenUses(List.of(new RecordTokenUses.Use(who, hash))))
                    : AuthFixtures.byOperator(
                            new SetGrant("token:lead", List.of(LEAD), null, lifetime, AuthFixtures.hash("lead")));
        }
        Command command = switch (random.nextInt(8)) {
            case 0 -> new RevokeGrant(who);
            case 1, 2, 3 -> {
                AccessVerb verb = any(
                        random,
                        List.of(AccessVerb.REGISTER, AccessVerb.REGISTER, AccessVerb.OPERATE, AccessVerb.ADMIN));
                yield new SetGrant(who, List.of(new AccessRule(List.of(verb), "shop", "*")), null, lifetime, hash);
            }
            default ->
                new RotateToken(
                        who, random.nextInt(4) == 0 ? "" : hash, any(random, List.of(0L, 1_000L, 9_000L)), lifetime);
        };
        return random.nextBoolean()
                ? AuthFixtures.byOperator(command)
                : AuthFixtures.by(AuthFixtures.tokenIdentity("lead"), command);
    }

    private static <T> T any(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

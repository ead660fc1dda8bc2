package io.serviceregistry.node.api.message;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.SessionHoldings;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.v1.ListSessionsRequest;
import io.serviceregistry.proto.v1.Session;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.TreePSet;

/** Converts sessions to the public schema. Omits the sessions, locks and keys that the caller may not read. */
public final class SessionMapper {
    /** Maximum length of a list of locks or keys. Both limits keep a response below the 4 MB that gRPC clients accept. */
    private static final int MAX_NAMES_OF_ONE_SESSION = 1_000;

    private static final int MAX_NAMES_IN_A_PAGE = 1;

    private SessionMapper() {}

    public static Session.Builder session(long id, SessionSpec spec) {
        return Session.newBuilder().setId(id).setName(spec.name().name()).setTtlMillis(spec.ttlMillis());
    }

    /** Returns the sessions that hold the locks of a page. */
    public static List<Session> holders(ResultPage<LockClaim> page) {
        LockImage locks = page.from().view().locks();
        return page.items().stream()
                .flatMap(claim -> locks.findSession(claim.lock().namespace(), claim.sessionId()).stream())
                .distinct()
                .filter(session ->
                        allows(page.from(), AccessVerb.LOCK, session.spec().name()))
                .map(session -> listed(session).build())
                .toList();
    }

    public static List<Session> sessions(ResultPage<LockSession> page, ListSessionsRequest request) {
        if (!request.getWithHoldings()) {
            return page.map(session -> listed(session).build());
        }
        StateImage image = page.from().view().image();
        Set<Long> ids = Set.copyOf(page.map(LockSession::id));
        Map<Long, List<LockClaim>> claims = image.locks().claims().values().stream()
                .filter(claim -> ids.contains(claim.sessionId()))
                .collect(Collectors.groupingBy(LockClaim::sessionId));
        int maxNames = request.getSessionId() == 0 ? MAX_NAMES_IN_A_PAGE : MAX_NAMES_OF_ONE_SESSION;
        return page.map(session -> {
            var holdings = new SessionHoldings(
                    claims.getOrDefault(session.id(), List.of()),
                    image.keys().keysBySession().getOrDefault(session.id(), TreePSet.empty()));
            return listed(session)
                    .setHoldings(holdings(page.from(), holdings, maxNames))
                    .build();
        });
    }

    private static Session.Builder listed(LockSession session) {
        return session(session.id(), session.spec())
                .setOpenedBy(session.origin().caller())
                .setAddress(session.origin().address())
                .setOpenedAtUnixMillis(session.origin().openedAtUnixMillis());
    }

    /** Omits the entity tag at a feature level at which closing a session cannot check it. */
    private static io.serviceregistry.proto.v1.SessionHoldings holdings(
            AuthorizedReadView from, SessionHoldings all, int maxNames) {
        List<String> held = readable(from, AccessVerb.LOCK, locks(all, true), maxNames);
        List<String> awaited = readable(from, AccessVerb.LOCK, locks(all, false), maxNames);
        List<String> keys = readable(from, AccessVerb.KV_READ, all.keys().stream(), maxNames);
        return io.serviceregistry.proto.v1.SessionHoldings.newBuilder()
                .addAllLocks(held)
                .addAllAwaitedLocks(awaited)
                .addAllKeys(keys)
                .setOmitted(all.claims().size() + all.keys().size() - held.size() - awaited.size() - keys.size())
                .setEtag(from.view().image().featureLevel() >= FeatureLevel.CONDITIONAL_REMOVALS ? all.etag() : 0)
                .build();
    }

    private static Stream<QualifiedName> locks(SessionHoldings holdings, boolean granted) {
        return holdings.claims().stream()
                .filter(claim -> claim.isGranted() == granted)
                .map(LockClaim::lock);
    }

    private static List<String> readable(
            AuthorizedReadView from, AccessVerb verb, Stream<QualifiedName> names, int limit) {
        return names.filter(name -> allows(from, verb, name))
                .limit(limit)
                .map(QualifiedName::name)
                .toList();
    }

    private static boolean allows(AuthorizedReadView from, AccessVerb verb, QualifiedName name) {
        return from.permissions().allows(RequiredPermission.onName(verb, name));
    }
}

package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.WatchFilter;
import io.serviceregistry.node.watch.WatchPermit;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Enforces permissions on an open watch. The watch is cancelled if the set of services that its caller may see changes, or if the
 * credentials expire. Other permission changes do not affect it, so enabling access control causes no reconnect storm. Thread-safe.
 */
final class WatchRights implements WatchPermit {
    /** Interval for recording a watch's missing permissions again, as the watch may be weeks old when an operator requests the report. */
    private static final long NOTE_EVERY_MILLIS = 30_000;

    private final Pass pass;
    private final WatchFilter asked;
    private final Rights rights;
    private final long grantedAtRevision;
    private volatile long judgedAtRevision;
    private volatile long notedAtMillis;

    WatchRights(Pass pass, ReadView from, WatchFilter asked) {
        this.pass = pass;
        this.asked = asked;
        this.rights = from.rights();
        this.grantedAtRevision = from.view().image().access().revision();
        this.judgedAtRevision = grantedAtRevision;
        this.notedAtMillis = from.view().image().timeMillis();
    }

    /** Returns the permissions that a watch needs. Each named service needs its own, so a denial never looks like an empty service. */
    static Need[] needs(WatchFilter asked) {
        Stream<Scope> scopes = asked.services().isEmpty()
                ? Stream.of(Scope.somethingIn(asked.namespace()))
                : asked.services().stream().map(service -> new Scope(asked.namespace(), service));
        return scopes.map(scope -> Need.of(Verb.DISCOVER, scope)).toArray(Need[]::new);
    }

    /** Returns the watch filter, restricted to the services that the caller may see if the whole namespace is watched. */
    WatchFilter narrowed() {
        return isOfANamespace()
                ? new WatchFilter(
                        asked.namespace(),
                        asked.services(),
                        asked.keeps()
                                .and(each -> rights.show(each.instance().key().service())))
                : asked;
    }

    /** Returns the caller's name, or its address if it is anonymous. The name is trustworthy because the watch has been authorized. */
    @Override
    public String caller() {
        return pass.identity().isAnonymous()
                ? pass.caller().address()
                : pass.identity().toString();
    }

    @Override
    public long unchangedSince() {
        return isOfANamespace() ? grantedAtRevision : 0;
    }

    @Override
    public Optional<RuntimeException> findEnd(CatalogView newest) {
        long revision = newest.image().access().revision();
        if (!pass.proof().holds().getAsBoolean() || (revision != judgedAtRevision && !showsTheSame(newest))) {
            return Optional.of(DeniedException.changed(pass.identity()));
        }
        judgedAtRevision = revision;
        if (newest.image().timeMillis() - notedAtMillis >= NOTE_EVERY_MILLIS) {
            notedAtMillis = newest.image().timeMillis();
            pass.noteMissing(newest, pass.needs());
        }
        return Optional.empty();
    }

    private boolean showsTheSame(CatalogView view) {
        return pass.isAllowedBy(view)
                && (!isOfANamespace()
                        || pass.require(view).shownIn(asked.namespace()).equals(rights.shownIn(asked.namespace())));
    }

    private boolean isOfANamespace() {
        return asked.services().isEmpty();
    }
}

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
 * What the caller of a watch may see. The watch ends when that becomes more or less, or when his credentials end. Other changes of rights
 * leave it alone: closing a registry calls up no herd. Thread-safe.
 */
final class WatchRights implements WatchPermit {
    /** A watch may have begun weeks before an operator asks who lacks a right. */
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

    /** A service that is asked for by name is shown or refused, never empty for lack of a right. */
    static Need[] needs(WatchFilter asked) {
        Stream<Scope> scopes = asked.services().isEmpty()
                ? Stream.of(Scope.somethingIn(asked.namespace()))
                : asked.services().stream().map(service -> new Scope(asked.namespace(), service));
        return scopes.map(scope -> Need.of(Verb.DISCOVER, scope)).toArray(Need[]::new);
    }

    /** Of a whole namespace, the services that he may see. */
    WatchFilter narrowed() {
        return isOfANamespace()
                ? new WatchFilter(
                        asked.namespace(),
                        asked.services(),
                        asked.keeps()
                                .and(each -> rights.show(each.instance().key().service())))
                : asked;
    }

    /** The watch has passed authorization, so a name is proved. */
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

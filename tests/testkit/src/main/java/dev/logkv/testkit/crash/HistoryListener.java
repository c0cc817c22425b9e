package dev.logkv.testkit.crash;

import java.util.List;

/** Receives every change to a {@link History}, so that a copy can be kept elsewhere. */
public interface HistoryListener {

    /** A listener that ignores all changes. */
    HistoryListener NONE =
            new HistoryListener() {
                @Override
                public void writing(List<Change> changes) {}

                @Override
                public void creating(String bucket) {}

                @Override
                public void dropping(String bucket) {}

                @Override
                public void takenBackTo(int point) {}

                @Override
                public void promised(int acknowledged, int durable) {}
            };

    /** Called before any part of a write reaches the store. */
    void writing(List<Change> changes);

    void creating(String bucket);

    void dropping(String bucket);

    /** Called when the writes after a point are removed from the history. */
    void takenBackTo(int point);

    /** Called with the latest acknowledged and durable points. */
    void promised(int acknowledged, int durable);
}

package dev.logkv.server.search.aggregate;

import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.search.value.Result;
import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import dev.logkv.server.storage.Budget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What an aggregation returns of each row. Immutable.
 *
 * @param hasAll whether all fields of the document follow the columns
 */
public record Output(Map<String, Expression> columns, boolean hasAll) {

    /** Writes a reply with some rows. */
    public void write(ReplyBuffer reply, long total, List<Row> rows, Source source) {
        Budget budget = source.budget();
        Result.writeAll(
                reply,
                total,
                rows,
                1,
                row -> {
                    long reserved = budget.reservedBytes();
                    source.effort().spend(1L + columns.size());
                    var values = new LinkedHashMap<String, Value>();
                    columns.forEach((name, column) -> {
                        Value value = column.of(row, source);
                        if (value != null) {
                            budget.reserve(value.bytes());
                            values.put(name, value);
                        }
                    });
                    if (hasAll) {
                        source.addAll(row.number(), values);
                    }
                    new Result(null, Double.NaN, false, values).writeTo(reply);
                    budget.unreserve(budget.reservedBytes() - reserved);
                });
    }
}

package dev.logkv.server.type.geo;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import java.math.BigDecimal;

/** A unit of length, with Redis's factor. */
enum Unit {
    M(1),
    KM(1000),
    FT(0.3048),
    MI(1609.34);

    static final String SYNTAX = "M | KM | FT | MI";

    private final double meters;

    Unit(double meters) {
        this.meters = meters;
    }

    static Unit parse(Call call, int index) {
        return named(call.keyword(index));
    }

    static Unit named(String word) {
        for (Unit unit : values()) {
            if (unit.name().equalsIgnoreCase(word)) {
                return unit;
            }
        }
        throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
    }

    double toMeters(double length) {
        return length * meters;
    }

    double fromMeters(double lengthMeters) {
        return lengthMeters / meters;
    }

    /** Formats a distance in this unit, with four decimals. */
    String format(double lengthMeters) {
        return BigDecimal.valueOf((long) Math.rint(fromMeters(lengthMeters) * 1e4), 4)
                .toPlainString();
    }
}

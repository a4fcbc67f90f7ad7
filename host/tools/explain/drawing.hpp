// drawing: routes as boxes and arrows.
#pragma once

#include "host/server/routes/station.hpp"

namespace mqb::host {

// One route on a grid. A line goes down its column; what branches off a station begins one row below it, to the right of all that comes
// later in the line.
struct drawing {
    struct box {
        const station* of;
        std::size_t column, row;
    };
    struct arrow {
        std::size_t from, to;  // boxes: the upper one first, whichever way it points
        station_line::flow how;
        std::string label;
    };
    explicit drawing(const route_outline& route);

    std::string title;
    std::vector<box> boxes;
    std::vector<arrow> arrows;
    std::size_t columns = 1, rows = 0;

private:
    void place(const station_line& line, std::size_t column, std::size_t row);
};

[[nodiscard]] std::string as_dot(const std::vector<drawing>& all);
[[nodiscard]] std::string as_mermaid(const std::vector<drawing>& all);
[[nodiscard]] std::string as_svg(const std::vector<drawing>& all);

}  // namespace mqb::host

#include "host/tools/explain/drawing.hpp"

#include <sstream>

namespace mqb::host {

namespace {

std::string dot_text(std::string_view text) {
    std::string out;
    for (const char c : text) out += c == '&' ? "&amp;" : c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
    return out;
}

std::string mermaid_text(std::string_view text) {
    std::string out;
    for (const char c : text)
        out += std::string_view{"\"#&<>`|*$%\\"}.find(c) == text.npos ? std::string{c} : '#' + std::to_string(c) + ';';
    return out;
}

std::string box_name(std::size_t route, std::size_t box) { return 'r' + std::to_string(route) + '_' + std::to_string(box); }

std::pair<std::string, std::string> ends_of(std::size_t route, const drawing::arrow& one) {
    const bool points_up = one.how == station_line::flow::toward;
    return {box_name(route, points_up ? one.to : one.from), box_name(route, points_up ? one.from : one.to)};
}

}  // namespace

drawing::drawing(const route_outline& of)
    : title(of.route->definition.name + ": " + std::string{config::to_text(of.route->has->how)} +
            (of.route->is_enabled ? "" : ", disabled")) {
    place(of.main, 0, 0);
}

void drawing::place(const station_line& line, std::size_t column, std::size_t row) {
    const std::size_t first = boxes.size(), count = line.stations.size();
    for (std::size_t i = 0; i < count; ++i) {
        boxes.push_back({&line.stations[i], column, row + i});
        if (i > 0) arrows.push_back({first + i - 1, first + i, line.how, {}});
    }
    columns = std::max(columns, column + 1);
    rows = std::max(rows, row + count);
    for (std::size_t i = count; i-- > 0;) {
        for (const station_line& branch : line.stations[i].branches) {
            // A box alone needs no column of its own: it goes behind all of its row.
            const bool is_alone = branch.stations.size() == 1 && branch.stations.front().branches.empty();
            std::size_t its = column;
            for (const box& other : boxes)
                if (other.row == row + i + 1 || (other.row > row + i && !is_alone)) its = std::max(its, other.column + 1);
            arrows.push_back({first + i, boxes.size(), branch.how, branch.label});
            place(branch, its, row + i + 1);
        }
    }
}

std::string as_dot(const std::vector<drawing>& all) {
    constexpr const char* shapes[] = {"shape=box, style=bold", "shape=box, style=rounded", "shape=cylinder"};
    constexpr const char* styles[] = {"", "", ", dir=both", ", style=dashed"};
    std::ostringstream out;
    out << "digraph routes {\n";
    for (std::size_t r = 0; r < all.size(); ++r) {
        out << "  subgraph cluster_" << r << " {\n    label=\"" << dot_text(all[r].title) << "\";\n";
        for (std::size_t b = 0; b < all[r].boxes.size(); ++b) {
            const station& one = *all[r].boxes[b].of;
            out << "    " << box_name(r, b) << " [label=\"" << dot_text(one.title()) << (one.caption().empty() ? "" : "\\n")
                << dot_text(one.caption()) << "\", " << shapes[static_cast<int>(one.what)] << "];\n";
        }
        for (const drawing::arrow& one : all[r].arrows) {
            const auto [from, to] = ends_of(r, one);
            out << "    " << from << " -> " << to << " [label=\"" << dot_text(one.label) << '"' << styles[static_cast<int>(one.how)]
                << "];\n";
        }
        out << "  }\n";
    }
    return out.str() + "}\n";
}

std::string as_mermaid(const std::vector<drawing>& all) {
    constexpr std::pair<const char*, const char*> shapes[] = {{"[", "]"}, {"(", ")"}, {"[(", ")]"}};
    constexpr const char* styles[] = {" -->", " -->", " <-->", " -.->"};
    std::ostringstream out;
    out << "flowchart TB\n";
    for (std::size_t r = 0; r < all.size(); ++r) {
        out << "  subgraph r" << r << " [\"" << mermaid_text(all[r].title) << "\"]\n";
        for (std::size_t b = 0; b < all[r].boxes.size(); ++b) {
            const station& one = *all[r].boxes[b].of;
            const auto [open, close] = shapes[static_cast<int>(one.what)];
            out << "    " << box_name(r, b) << open << '"' << mermaid_text(one.title()) << (one.caption().empty() ? "" : "<br>")
                << mermaid_text(one.caption()) << '"' << close << '\n';
        }
        for (const drawing::arrow& one : all[r].arrows) {
            const auto [from, to] = ends_of(r, one);
            out << "    " << from << styles[static_cast<int>(one.how)]
                << (one.label.empty() ? " " : "|\"" + mermaid_text(one.label) + "\"| ") << to << '\n';
        }
        out << "  end\n";
    }
    return out.str();
}

}  // namespace mqb::host

// svg: drawings one below the other. The font has one width for all letters, so that no text has to be measured.
#include "host/tools/common/xml_text.hpp"
#include "host/tools/explain/drawing.hpp"

#include <mqb/base/utf8.hpp>

#include <sstream>

namespace mqb::host {

namespace {

constexpr std::size_t margin = 20, title_height = 32, box_height = 44, row_height = 84, gutter = 28;

constexpr const char* svg_head = R"(<style>
text { font: 12px monospace; fill: #1f2328; text-anchor: middle } .type, .title { font-weight: bold } .title, .label { text-anchor: start }
.label { fill: #59636e } path { fill: none; stroke: #59636e; stroke-width: 1.3 } .failure { stroke: #cf222e; stroke-dasharray: 5 3 }
.endpoint { fill: #ddf4ff; stroke: #0969da } .step { fill: #f6f8fa; stroke: #818b98 } .store { fill: #fff8c5; stroke: #9a6700 }
</style>
<defs>
<marker id="end" markerWidth="7" markerHeight="6" refX="7" refY="3" orient="auto"><polygon points="0,0 7,3 0,6" fill="#59636e"/></marker>
<marker id="start" markerWidth="7" markerHeight="6" refX="0" refY="3" orient="auto"><polygon points="7,0 0,3 7,6" fill="#59636e"/></marker>
</defs>
<rect width="100%" height="100%" fill="#fff"/>
)";

// Characters of three bytes or more count twice: many of them are wide.
std::size_t width_of(std::string_view text) {
    std::size_t cells = 0;
    for (const char byte : text) cells += (byte & 0xff) >= 0xe3 ? 2 : !base::is_utf8_continuation(byte);
    return cells * 73 / 10;
}

class sheet {
public:
    sheet(const drawing& of, std::size_t top) : of_(of), top_(top), widths_(of.columns, 120) {
        for (const drawing::box& one : of.boxes)
            widths_[one.column] = std::max({widths_[one.column], width_of(one.of->title()) + 24, width_of(one.of->caption()) + 24});
        std::vector<std::size_t> room = widths_;  // a label stands to the right of its arrow
        for (const drawing::arrow& one : of.arrows) {
            const std::size_t column = of.boxes[one.to].column;
            room[column] = std::max(room[column], widths_[column] / 2 + width_of(one.label));
        }
        for (const std::size_t one : room) lefts_.push_back(lefts_.back() + one + gutter);
    }
    [[nodiscard]] std::size_t right() const { return std::max(lefts_.back(), width_of(of_.title) + 2 * margin); }
    [[nodiscard]] std::size_t bottom() const { return top_ + title_height + of_.rows * row_height; }

    void write(std::ostream& out) const {
        text(out, "title", margin, top_ + 12, of_.title);
        for (const drawing::arrow& one : of_.arrows) arrow(out, one);
        for (const drawing::box& one : of_.boxes) {
            constexpr const char* looks[] = {R"(class="endpoint" rx="2")", R"(class="step" rx="10")", R"(class="store" rx="22")"};
            out << "<rect " << looks[static_cast<int>(one.of->what)] << " x=\"" << lefts_[one.column] << "\" y=\"" << top_of(one)
                << "\" width=\"" << widths_[one.column] << "\" height=\"" << box_height << "\"><title>" << xml_text(one.of->path)
                << "</title></rect>\n";
            text(out, "type", middle_of(one), top_of(one) + (one.of->caption().empty() ? 26 : 18), one.of->title());
            text(out, "detail", middle_of(one), top_of(one) + 34, one.of->caption());
        }
    }

private:
    [[nodiscard]] std::size_t top_of(const drawing::box& one) const { return top_ + title_height + one.row * row_height; }
    [[nodiscard]] std::size_t middle_of(const drawing::box& one) const { return lefts_[one.column] + widths_[one.column] / 2; }

    static void text(std::ostream& out, const char* look, std::size_t x, std::size_t y, const std::string& what) {
        if (!what.empty()) out << "<text class=\"" << look << "\" x=\"" << x << "\" y=\"" << y << "\">" << xml_text(what) << "</text>\n";
    }

    // Sideways it runs between two rows, where no box is.
    void arrow(std::ostream& out, const drawing::arrow& one) const {
        using enum station_line::flow;
        const drawing::box &from = of_.boxes[one.from], &to = of_.boxes[one.to];
        const std::size_t aside = from.column == to.column ? 0 : one.how == failure ? 44 : 28, y = top_of(from) + box_height;
        out << "<path d=\"M" << middle_of(from) + aside << ' ' << y;
        if (aside != 0) out << " V" << y + (one.how == failure ? 10 : 16) << " H" << middle_of(to);
        out << " V" << top_of(to) << '"' << (one.how == failure ? R"( class="failure")" : "")
            << (one.how == toward ? "" : " marker-end=\"url(#end)\"")
            << (one.how == toward || one.how == both ? " marker-start=\"url(#start)\"" : "") << "/>\n";
        text(out, "label", middle_of(to) + 8, top_of(to) - 7, one.label);
    }

    const drawing& of_;
    const std::size_t top_;
    std::vector<std::size_t> widths_, lefts_{margin};  // of the columns
};

}  // namespace

std::string as_svg(const std::vector<drawing>& all) {
    std::ostringstream body, out;
    std::size_t width = 0, height = margin;
    for (const drawing& one : all) {
        const sheet its{one, height};
        its.write(body);
        width = std::max(width, its.right());
        height = its.bottom();
    }
    height -= margin;
    out << R"(<svg xmlns="http://www.w3.org/2000/svg" width=")" << width << "\" height=\"" << height << "\" viewBox=\"0 0 " << width << ' '
        << height << "\">\n";
    return out.str() + svg_head + body.str() + "</svg>\n";
}

}  // namespace mqb::host

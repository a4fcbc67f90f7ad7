// The base of a consumer whose source can be read again when an output has lost commits. It serves the control `positions`.
#pragma once

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/positions_control.hpp>

namespace mqb::sdk::broker {

// Threads and errors: as for endpoint.
template <class Receipt>
class log_consumer : public consumer<Receipt> {
public:
    using consumer<Receipt>::consumer;

    status control(control_call& call) {
        if (call.name() != positions_control || !can_go_back()) return consumer<Receipt>::control(call);
        return this->hand_over(call, [this](operation<control_call>& taken) {
            if (!this->why_closed()) this->guarded([&] { serve_positions(taken); });
            if (const failure* const error = this->why_closed()) taken.complete(*error);
        });
    }

protected:
    // [any] Whether the configuration allows it.
    [[nodiscard]] virtual bool can_go_back() const noexcept = 0;
    // Precedes the first take, and may be repeated. Throws rejected, with nothing moved, if the source lacks a part of a gap.
    virtual void go_back(std::span<const position_gap> gaps) = 0;
    // Keeps `changed` in the source, for hosts that lack the state directory. Returns the marks newly found there.
    virtual std::vector<commit_mark> exchange_marks(std::span<const commit_mark> changed) = 0;

private:
    void serve_positions(operation<control_call>& call) {
        try {
            const std::optional<position_report> request = decode_report(call->request());
            if (!request) throw rejected("the request is not a report of positions");
            if (!request->gaps.empty()) go_back(request->gaps);
            position_report response;
            response.marks = exchange_marks(request->marks);
            call->answer(encode_report(response));
            call.complete(status::done);
        } catch (const failure& error) {
            if (error.answer != status::rejected) throw;
            call.complete(error);
        }
    }
};

}  // namespace mqb::sdk::broker

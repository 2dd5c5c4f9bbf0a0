Rails.application.routes.draw do
  resources :replies, only: :update
end
